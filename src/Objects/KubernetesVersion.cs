namespace Keelson.Objects;

/// <summary>A minor version of Kubernetes.</summary>
/// <param name="Minor">36 for 1.36.</param>
public readonly record struct KubernetesVersion(int Minor) : IComparable<KubernetesVersion>
{
    /// <summary>The oldest that Keelson can serve.</summary>
    public static KubernetesVersion Oldest => new(34);

    /// <summary>What new clusters serve.</summary>
    public static KubernetesVersion Newest => new(36);

    /// <summary>Whether Keelson can serve it.</summary>
    public bool IsSupported => Oldest <= this && this <= Newest;

    public static bool operator <(KubernetesVersion left, KubernetesVersion right) => left.Minor < right.Minor;

    public static bool operator >(KubernetesVersion left, KubernetesVersion right) => left.Minor > right.Minor;

    public static bool operator <=(KubernetesVersion left, KubernetesVersion right) => left.Minor <= right.Minor;

    public static bool operator >=(KubernetesVersion left, KubernetesVersion right) => left.Minor >= right.Minor;

    /// <summary>Reads "1.36".</summary>
    public static bool TryParse(string text, out KubernetesVersion version)
    {
        int minor = 0;
        bool isValid = text.Split('.') is ["1", var digits]
            && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out minor);
        version = new(minor);
        return isValid;
    }

    public int CompareTo(KubernetesVersion other) => Minor.CompareTo(other.Minor);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"1.{Minor}");

    /// <summary>As components report it, with Keelson's version as its build: v1.36.0+keelson.0.4.0.</summary>
    internal string ToGitVersion() =>
        $"v{this}.0+keelson.{typeof(KubernetesVersion).Assembly.GetName().Version?.ToString(3)}";
}
