namespace Keelson.Hosting.Flags;

/// <summary>How joining machines inherit a flag of the first master. Masters inherit all of these.</summary>
internal enum FlagSharing
{
    Masters,

    /// <summary>Nodes inherit it too.</summary>
    AllMachines,

    /// <summary>A path; the file is copied to each new master.</summary>
    CopiedFile,

    /// <summary>A master may drop it with <c>--without</c>, like all that follow.</summary>
    Optional,

    /// <summary>Masters compare the contents. Only the path is sent: such files have keys, and name others.</summary>
    ComparedFile,

    /// <summary>Each master may have its own credentials in the file, so only its presence is compared.</summary>
    ComparedKubeconfig,

    ComparedValue,
}
