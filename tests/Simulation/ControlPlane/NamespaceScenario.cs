using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// Namespaces are deleted while controllers still fill them. Nothing is left behind, and nothing comes afterwards.
/// </summary>
internal sealed class NamespaceScenario(ClusterUser user, Verdict verdict) : IScenario
{
    private const string Prefix = "fleet-";
    private const int NamespaceCount = 3;

    /// <summary>Keys of the objects in each namespace.</summary>
    private readonly Dictionary<string, HashSet<string>> _content = new(StringComparer.Ordinal);

    private readonly HashSet<string> _gone = [];

    public async Task RunAsync()
    {
        for (int number = 0; number < NamespaceCount; number++)
        {
            await user.PauseAsync(40);
            string space = $"{Prefix}{number}";
            await user.Client.CreateAsync(new Namespace { Metadata = new ObjectMeta { Name = space } });
            await FillAsync(space);
            await user.PauseAsync(20);
            await user.Client.DeleteAsync<Namespace>("", space);
        }
    }

    public void Observe(ObjectChange change)
    {
        if (change is { Resource: "namespaces", IsDelete: true })
        {
            string space = change.Key.Split('/')[^1];
            _gone.Add(space);
            verdict.Require(
                _content.GetValueOrDefault(space) is null or { Count: 0 },
                $"{space} has gone without {string.Join(' ', _content.GetValueOrDefault(space) ?? [])}");
        }
        else if (change.Namespace.StartsWith(Prefix, StringComparison.Ordinal) && change.Resource != "events")
        {
            Note(change);
        }
    }

    public Task<string?> FindUnfinishedAsync() => Task.FromResult(
        _gone.Count == NamespaceCount ? null : $"only {_gone.Count} of {NamespaceCount} namespaces have gone");

    private void Note(ObjectChange change)
    {
        if (!_content.TryGetValue(change.Namespace, out HashSet<string>? keys))
        {
            _content[change.Namespace] = keys = new HashSet<string>(StringComparer.Ordinal);
        }

        if (change.IsDelete)
        {
            keys.Remove(change.Key);
        }
        else
        {
            keys.Add(change.Key);
            verdict.Require(!_gone.Contains(change.Namespace), $"{change.Key} comes after its namespace has gone");
        }
    }

    private async Task FillAsync(string space)
    {
        var deployment = new Deployment { Metadata = ClusterUser.Meta(space, "ships") };
        deployment.Spec.Replicas = 2;
        deployment.Spec.Template = ClusterUser.Template("app=ships", ("stop-after", "3s"));
        deployment.Spec.Selector = new LabelSelector { MatchLabels = deployment.Spec.Template.Metadata.Labels };
        await user.Client.CreateAsync(deployment);
        var service = new Service { Metadata = ClusterUser.Meta(space, "ships") };
        service.Spec.Selector = deployment.Spec.Template.Metadata.Labels;
        service.Spec.Ports = [new ServicePort { Port = 80 }];
        await user.Client.CreateAsync(service);
        await user.Client.CreateAsync(new Secret { Metadata = ClusterUser.Meta(space, "orders") });
    }
}
