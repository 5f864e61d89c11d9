namespace Keelson.Cel.Values;

internal sealed class CelBytes(byte[] value) : CelValue
{
    public byte[] Value => value;

    public override CelType Type => CelType.Bytes;

    public override long Size => value.Length;

    public override bool IsZero => value.Length == 0;

    public override bool IsEqualTo(CelValue other, CostTracker tracker)
    {
        tracker.Read(Math.Min(value.Length, other is CelBytes ? other.Size : 0));
        return other is CelBytes bytes && value.AsSpan().SequenceEqual(bytes.Value);
    }

    public override string ToString() => System.Text.Encoding.UTF8.GetString(value);
}
