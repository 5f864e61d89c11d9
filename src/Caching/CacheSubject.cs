using System.Numerics;
using Keelson.Store;

namespace Keelson.Caching;

/// <summary>What a removal is about: one key, one tag, or everything (docs/formats/scale-out.md).</summary>
internal readonly record struct CacheSubject(bool IsTag, string Name)
{
    public const int FenceCount = 1_024;

    /// <summary>The tag that every entry has.</summary>
    public static CacheSubject Everything { get; } = OfTag("*");

    /// <summary>The number of the key whose revision tells a factory that it has run during a removal.</summary>
    public int Fence
    {
        get
        {
            uint sum = uint.MaxValue;
            foreach (byte next in Encode().Span)
            {
                sum = BitOperations.Crc32C(sum, next);
            }

            return (int)(~sum % FenceCount);
        }
    }

    public static CacheSubject OfKey(string key) => new(IsTag: false, key);

    public static CacheSubject OfTag(string tag) => new(IsTag: true, tag);

    /// <summary>A removal that this version does not understand removes everything, which is always safe.</summary>
    public static CacheSubject Decode(Bytes bytes) => bytes.ToString() switch
    {
        ['k', .. var key] => OfKey(key),
        ['t', .. var tag] => OfTag(tag),
        _ => Everything,
    };

    public Bytes Encode() => (IsTag ? "t" : "k") + Name;
}
