namespace Keelson.Base.Seams;

/// <summary>The only source of randomness. Not guaranteed to be cryptographic.</summary>
internal interface IRandom
{
    /// <summary>64 bits, uniform.</summary>
    ulong Next();
}
