package forecast

import (
	"math"
	"slices"
)

const (
	penalty  = 0.3 // ridge penalty, applied to every weight except the intercept
	coverage = 0.8
)

// regression is a fitted linear model.
type regression struct {
	Weights []float64 `json:"weights"`
	Spread  float64   `json:"spread"` // 80th percentile of the absolute leave-one-out errors
}

// fitRidge solves the penalised normal equations. The first feature of every row must be 1.
func fitRidge(rows [][]float64, targets []float64) *regression {
	size := len(rows[0])
	matrix, moments := make([][]float64, size), make([]float64, size)
	for i := range size {
		matrix[i] = make([]float64, size)
		matrix[i][i] = penalty * indicator(i > 0)
		for n, row := range rows {
			moments[i] += row[i] * targets[n]
			for j := range size {
				matrix[i][j] += row[i] * row[j]
			}
		}
	}
	invert(matrix)
	weights := multiply(matrix, moments)

	// Residuals on the training rows underestimate the real error, so convert them to leave-one-out errors.
	misses := make([]float64, len(rows))
	for n, row := range rows {
		leverage := dot(row, multiply(matrix, row))
		misses[n] = math.Abs(targets[n]-dot(weights, row)) / (1 - leverage)
	}
	slices.Sort(misses)
	return &regression{Weights: weights, Spread: misses[int(coverage*float64(len(misses)))]}
}

// invert inverts a matrix in place by Gauss-Jordan elimination. The matrix must be positive definite, so no pivoting
// is needed.
func invert(matrix [][]float64) {
	for k, pivotRow := range matrix {
		pivot := pivotRow[k]
		pivotRow[k] = 1
		for j := range pivotRow {
			pivotRow[j] /= pivot
		}
		for i, row := range matrix {
			if i == k {
				continue
			}
			factor := row[k]
			row[k] = 0
			for j := range row {
				row[j] -= factor * pivotRow[j]
			}
		}
	}
}

func multiply(matrix [][]float64, vector []float64) []float64 {
	product := make([]float64, len(matrix))
	for i, row := range matrix {
		product[i] = dot(row, vector)
	}
	return product
}

func dot(a, b []float64) (sum float64) {
	for i := range a {
		sum += a[i] * b[i]
	}
	return sum
}
