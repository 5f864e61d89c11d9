namespace Keelson.Base.Identity;

/// <summary>The position of a record in this member's own log: dense, member-local, never falls.</summary>
internal readonly record struct SequenceNumber(long Value) : IComparable<SequenceNumber>
{
    public bool Equals(SequenceNumber other) => Value == other.Value;

    public override int GetHashCode() => Value.GetHashCode();

    public int CompareTo(SequenceNumber other) => Value.CompareTo(other.Value);

    public static bool operator <(SequenceNumber left, SequenceNumber right) => left.Value < right.Value;

    public static bool operator >(SequenceNumber left, SequenceNumber right) => left.Value > right.Value;

    public static bool operator <=(SequenceNumber left, SequenceNumber right) => left.Value <= right.Value;

    public static bool operator >=(SequenceNumber left, SequenceNumber right) => left.Value >= right.Value;

    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
