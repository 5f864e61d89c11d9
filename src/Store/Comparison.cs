namespace Keelson.Store;

/// <summary>How a condition compares; the values are etcd's Compare.CompareResult.</summary>
public enum Comparison
{
    /// <summary>The key's field equals the given value.</summary>
    Equal = 0,
    /// <summary>The key's field is greater than the given value.</summary>
    Greater = 1,
    /// <summary>The key's field is less than the given value.</summary>
    Less = 2,
    /// <summary>The key's field differs from the given value.</summary>
    NotEqual = 3,
}
