namespace Keelson.ApiServer.Requests;

/// <summary>The version of Kubernetes that a server serves. It can rise while the server runs.</summary>
internal sealed class EffectiveVersion(KubernetesVersion first)
{
    private volatile int _minor = first.Minor;

    public KubernetesVersion Current { get => new(_minor); set => _minor = value.Minor; }

    /// <summary>The cluster began under Keelson 0.3 or earlier, which validated less.</summary>
    public bool IsLenient { get; set; }
}
