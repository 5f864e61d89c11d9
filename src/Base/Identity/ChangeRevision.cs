using System.Runtime.CompilerServices;

namespace Keelson.Base.Identity;

/// <summary>
/// The revision of one change: the main revision of its request and the position of the change inside that request
/// (etcd's main and sub revision). It is also the address of the change in the history.
/// </summary>
internal readonly record struct ChangeRevision(long Main, int Sub) : IComparable<ChangeRevision>
{
    /// <summary>Sorts after every change.</summary>
    public static ChangeRevision Last => new(long.MaxValue, int.MaxValue);

    /// <summary>
    /// Sorts after every change of revision <paramref name="revision"/> and before those of the next.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ChangeRevision LastOf(Revision revision) => new(revision.Value, int.MaxValue);

    public Revision Revision => new(Main);

    public bool Equals(ChangeRevision other) => Main == other.Main && Sub == other.Sub;

    public override int GetHashCode() => unchecked(Main.GetHashCode() + (Sub * 1_000_003));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int CompareTo(ChangeRevision other)
    {
        int main = Main.CompareTo(other.Main);
        return main != 0 ? main : Sub.CompareTo(other.Sub);
    }

    public static bool operator <(ChangeRevision left, ChangeRevision right) => left.CompareTo(right) < 0;

    public static bool operator >(ChangeRevision left, ChangeRevision right) => left.CompareTo(right) > 0;

    public static bool operator <=(ChangeRevision left, ChangeRevision right) => left.CompareTo(right) <= 0;

    public static bool operator >=(ChangeRevision left, ChangeRevision right) => left.CompareTo(right) >= 0;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Main}.{Sub}");
}
