namespace Keelson.Base.Identity;

/// <summary>The position of an entry in the replicated log, from 1; 0 means before the first entry.</summary>
internal readonly record struct LogIndex(long Value) : IComparable<LogIndex>
{
    public LogIndex Next => new(Value + 1);

    public LogIndex Previous => new(Value - 1);

    public bool Equals(LogIndex other) => Value == other.Value;

    public override int GetHashCode() => Value.GetHashCode();

    public int CompareTo(LogIndex other) => Value.CompareTo(other.Value);

    public static bool operator <(LogIndex left, LogIndex right) => left.Value < right.Value;

    public static bool operator >(LogIndex left, LogIndex right) => left.Value > right.Value;

    public static bool operator <=(LogIndex left, LogIndex right) => left.Value <= right.Value;

    public static bool operator >=(LogIndex left, LogIndex right) => left.Value >= right.Value;

    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
