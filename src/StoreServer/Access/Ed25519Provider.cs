using Microsoft.IdentityModel.Tokens;

namespace Keelson.StoreServer.Access;

/// <summary>Lets the token library sign and verify with an <see cref="Ed25519Key"/>.</summary>
internal sealed class Ed25519Provider : ICryptoProvider
{
    public bool IsSupportedAlgorithm(string algorithm, params object[] args) =>
        algorithm == Ed25519Key.Algorithm && args is [Ed25519Key, ..];

    public object Create(string algorithm, params object[] args) => new Signatures((Ed25519Key)args[0]);

    public void Release(object cryptoInstance) => (cryptoInstance as IDisposable)?.Dispose();

    private sealed class Signatures(Ed25519Key key) : SignatureProvider(key, Ed25519Key.Algorithm)
    {
        public override byte[] Sign(byte[] input) => key.Sign(input);

        public override byte[] Sign(byte[] input, int offset, int count) => key.Sign(input.AsSpan(offset, count));

        public override bool Sign(ReadOnlySpan<byte> data, Span<byte> destination, out int bytesWritten)
        {
            byte[] signature = key.Sign(data);
            bytesWritten = signature.Length;
            return signature.AsSpan().TryCopyTo(destination);
        }

        public override bool Verify(byte[] input, byte[] signature) => key.Verify(input, signature);

        public override bool Verify(
            byte[] input, int offset, int count, byte[] signature, int signatureOffset, int signatureCount) =>
            key.Verify(input.AsSpan(offset, count), signature.AsSpan(signatureOffset, signatureCount));

        protected override void Dispose(bool disposing)
        {
        }
    }
}
