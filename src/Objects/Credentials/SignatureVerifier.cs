namespace Keelson.Objects.Credentials;

/// <summary>For an algorithm that .NET lacks. Servers bring it, so that clients need no package for it.</summary>
internal delegate bool SignatureVerifier(byte[] key, byte[] message, byte[] signature);
