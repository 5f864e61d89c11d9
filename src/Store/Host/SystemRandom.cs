using System.Runtime.InteropServices;
using Keelson.Base.Seams;

namespace Keelson.Store.Host;

/// <summary>The machine's random numbers.</summary>
internal sealed class SystemRandom : IRandom
{
    /// <summary>
    /// A new Guid's bits come from the system's generator. RandomNumberGenerator is equivalent but loads OpenSSL, which
    /// costs a short-lived program ten milliseconds.
    /// </summary>
    public ulong Next()
    {
        Guid guid = Guid.NewGuid();
        ReadOnlySpan<ulong> halves = MemoryMarshal.Cast<Guid, ulong>(new ReadOnlySpan<Guid>(in guid));
        // Each half has a few constant bits (RFC 9562, section 5.4), in different places.
        return halves[0] ^ halves[1];
    }
}
