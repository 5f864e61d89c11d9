namespace Keelson.Base.Identity;

/// <summary>A Raft term; a standalone store stays in term 1 and never votes.</summary>
internal readonly record struct Term(long Value) : IComparable<Term>
{
    public Term Next => new(Value + 1);

    public bool Equals(Term other) => Value == other.Value;

    public override int GetHashCode() => Value.GetHashCode();

    public int CompareTo(Term other) => Value.CompareTo(other.Value);

    public static bool operator <(Term left, Term right) => left.Value < right.Value;

    public static bool operator >(Term left, Term right) => left.Value > right.Value;

    public static bool operator <=(Term left, Term right) => left.Value <= right.Value;

    public static bool operator >=(Term left, Term right) => left.Value >= right.Value;

    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
