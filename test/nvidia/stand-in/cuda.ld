/* PyTorch asks for the functions of the runtime under this version. */
VERSION { libcudart.so.12 { *; }; }
