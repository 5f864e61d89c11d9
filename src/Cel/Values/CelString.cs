namespace Keelson.Cel.Values;

/// <summary>Sizes and positions count code points.</summary>
internal sealed class CelString(string value) : CelValue
{
    public static readonly CelString Empty = new("");

    private int _size = -1;

    public string Value => value;

    public override CelType Type => CelType.String;

    public override long Size => _size >= 0 ? _size : _size = CountCodePoints(value);

    public override bool IsZero => value.Length == 0;

    public static int CountCodePoints(ReadOnlySpan<char> text)
    {
        int count = text.Length;
        int first = text.IndexOfAnyInRange('\udc00', '\udfff');
        for (int index = first; index >= 0 && index < text.Length; index++)
        {
            count -= char.IsLowSurrogate(text[index]) ? 1 : 0;
        }

        return count;
    }

    /// <summary>Where a code point, or the end, lies in <see cref="Value"/>.</summary>
    public int OffsetOf(long position)
    {
        if (Size == value.Length)
        {
            return (int)position;
        }

        int offset = 0;
        for (; position > 0; position--)
        {
            offset += char.IsHighSurrogate(value[offset]) ? 2 : 1;
        }

        return offset;
    }

    public override bool IsEqualTo(CelValue other, CostTracker tracker)
    {
        if (other is not CelString text || text.Value.Length != value.Length)
        {
            return false;
        }

        tracker.Read(value.Length);
        return text.Value == value;
    }

    public override string ToString() => value;
}
