using System.Text;

namespace Keelson.NodeAgent.Tests.Volumes;

/// <summary>Claims that are bound by hand.</summary>
internal static class TestClaims
{
    /// <summary>An object from JSON with single quotes.</summary>
    public static T Read<T>(string json)
        where T : KubernetesObject, IDescribedKind =>
        (T)ObjectJson.Read(T.Definition, Encoding.UTF8.GetBytes(json.Replace('\'', '"')));

    public static Task<PersistentVolumeClaim> ClaimAsync(this TestCluster cluster, string name, string metadata = "") =>
        cluster.Client.CreateAsync(Read<PersistentVolumeClaim>(
            $"{{'metadata':{{'name':'{name}','namespace':'default'{metadata}}},'spec':{{'volumeName':'{name}',"
            + "'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'1Gi'}}}}"));

    /// <summary>Makes a volume, and a claim of the same name unless there is one.</summary>
    /// <param name="spec">The volume's source, and more of its spec.</param>
    public static async Task BindAsync(
        this TestCluster cluster, string name, string spec, string access = "ReadWriteOnce")
    {
        PersistentVolumeClaim claim = await cluster.Client.FindAsync<PersistentVolumeClaim>("default", name)
            ?? await cluster.ClaimAsync(name);
        await cluster.Client.CreateAsync(Read<PersistentVolume>(
            $"{{'metadata':{{'name':'{name}'}},'spec':{{'capacity':{{'storage':'1Gi'}},'accessModes':['{access}'],"
            + $"'claimRef':{{'namespace':'default','name':'{name}','uid':'{claim.Metadata.Uid}'}},{spec}}}}}"));
        claim.Status.Phase = "Bound";
        claim.Status.Capacity = claim.Spec.Resources.Requests;
        await cluster.Client.UpdateStatusAsync(claim);
    }

    /// <summary>The spec of a local volume.</summary>
    public static string Local(string path, string node) => $"'local':{{'path':'{path}'}},'nodeAffinity':{{'required':"
        + "{'nodeSelectorTerms':[{'matchExpressions':[{'key':'kubernetes.io/hostname','operator':'In',"
        + $"'values':['{node}']}}]}}]}}}}";

    /// <summary>Waits for something that no object of the API tells of.</summary>
    public static async Task UntilAsync(Func<Task<bool>> isSo)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (!await isSo())
        {
            await Task.Delay(20, timeout.Token);
        }
    }

    /// <inheritdoc cref="UntilAsync(Func{Task{bool}})"/>
    public static Task UntilAsync(Func<bool> isSo) => UntilAsync(() => Task.FromResult(isSo()));
}
