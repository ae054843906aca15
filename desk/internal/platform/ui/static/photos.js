// shrinkPhoto scales a photo down and re-encodes it, which also removes its metadata. A file that this browser cannot
// decode, such as HEIC outside Safari, is returned unchanged for the server to check.
async function shrinkPhoto(file) {
  const maxSide = 2400;
  if (!file.type.startsWith('image/')) return file;
  let picture;
  try {
    picture = await createImageBitmap(file);
  } catch {
    return file;
  }
  const scale = Math.min(1, maxSide / Math.max(picture.width, picture.height));
  const canvas = document.createElement('canvas');
  canvas.width = Math.max(1, Math.round(picture.width * scale));
  canvas.height = Math.max(1, Math.round(picture.height * scale));
  const context = canvas.getContext('2d');
  context.fillStyle = '#fff'; // JPEG has no transparency, and transparent pixels would turn black.
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.drawImage(picture, 0, 0, canvas.width, canvas.height);
  const jpeg = await new Promise((resolve) => canvas.toBlob(resolve, 'image/jpeg', 0.85));
  return jpeg ? new File([jpeg], file.name, { type: jpeg.type }) : file;
}

for (const input of document.querySelectorAll('.action-form [type=file]')) {
  input.addEventListener('change', async () => {
    const shrunk = new DataTransfer();
    for (const file of input.files) shrunk.items.add(await shrinkPhoto(file));
    input.files = shrunk.files;
  });
}
