namespace Keelson.Hosting;

/// <summary>What a node does because people administer its machine: status, restores and upgrades.</summary>
internal interface INodeAdministration
{
    /// <inheritdoc cref="NodeAgent.NodeServerOptions.RespondAsMachine"/>
    Task<byte[]?> RespondToAnyAsync(string path, CancellationToken cancellation);

    /// <inheritdoc cref="NodeAgent.NodeServerOptions.ObeyMaster"/>
    Task<byte[]?> ObeyMasterAsync(string path);

    /// <summary>Runs while the node is registered.</summary>
    Task RunAsync(CancellationToken stop);
}
