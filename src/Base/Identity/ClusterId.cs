namespace Keelson.Base.Identity;

/// <summary>A cluster's id, shown in hexadecimal as etcd shows it.</summary>
internal readonly record struct ClusterId(ulong Value) : IComparable<ClusterId>
{
    public bool Equals(ClusterId other) => Value == other.Value;

    public override int GetHashCode() => Value.GetHashCode();

    public int CompareTo(ClusterId other) => Value.CompareTo(other.Value);

    public override string ToString() => Value.ToString("x", CultureInfo.InvariantCulture);
}
