namespace Keelson.ApiServer.Registry.Resources;

/// <summary>What the conditions of a kind's definition mean for discovery. Requests are served in all phases.</summary>
internal enum KindPhase
{
    Established,

    /// <summary>Not listed yet.</summary>
    Installing,

    /// <summary>Listed only with the verbs that read and delete.</summary>
    Terminating,
}
