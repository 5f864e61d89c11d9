namespace Keelson.Objects.Codecs;

/// <summary>
/// Compares strings by their UTF-8 bytes, as Go does. The order differs from that of UTF-16 code units only for
/// surrogate pairs, which UTF-8 sorts after all other characters.
/// </summary>
internal static class ByteOrder
{
    private const char FirstSurrogate = '\uD800';
    private const char AfterSurrogates = '\uE000';

    public static int Compare(string left, string right)
    {
        int common = left.AsSpan().CommonPrefixLength(right);
        if (common == left.Length || common == right.Length)
        {
            return left.Length.CompareTo(right.Length);
        }

        return Rank(left[common]).CompareTo(Rank(right[common]));
    }

    private static int Rank(char unit) => unit switch
    {
        < FirstSurrogate => unit,
        < AfterSurrogates => unit + char.MaxValue,
        _ => unit,
    };
}
