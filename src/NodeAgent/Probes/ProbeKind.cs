namespace Keelson.NodeAgent.Probes;

internal enum ProbeKind
{
    /// <summary>The container has started; the other probes wait for that.</summary>
    Startup,

    /// <summary>The container works; else it is started again.</summary>
    Liveness,

    /// <summary>The container takes requests.</summary>
    Readiness,
}
