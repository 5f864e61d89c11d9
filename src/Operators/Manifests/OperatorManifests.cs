using System.Buffers;
using System.Text;
using Keelson.Client.Yaml;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Operators.Running;

namespace Keelson.Operators.Manifests;

/// <summary>The objects that run an operator, in an order in which they can be applied.</summary>
internal sealed class OperatorManifests(OperatorModel model, OperatorOptions options, OperatorDeployment deployment)
{
    /// <summary>The user "app" of Microsoft's images, which they name in APP_UID.</summary>
    private const int AppUser = 1654;

    private const int LabelValueMax = 63;
    private const int StartupPeriodSeconds = 2;

    /// <summary>The runtime and the host's other services get this long to start, beside the operator.</summary>
    private const int HostStartSeconds = 60;

    public string ToYaml()
    {
        if (string.Join("; ", FindFaults()) is { Length: > 0 } faults)
        {
            throw new ArgumentException(faults);
        }

        Deployment workload = CreateDeployment();
        deployment.Configure?.Invoke(workload);
        KubernetesObject[] objects =
        [
            .. model.Definitions,
            new ServiceAccount { Metadata = CreateMetadata() },
            .. new OperatorRoles(model, options, deployment.Namespace).Create(),
            workload,
        ];
        var yaml = new ArrayBufferWriter<byte>();
        foreach (KubernetesObject value in objects)
        {
            yaml.Write("---\n"u8);
            YamlWriter.Write(yaml, AppliedJson.Write(value));
        }

        return Encoding.UTF8.GetString(yaml.WrittenSpan);
    }

    private IEnumerable<string> FindFaults()
    {
        if (string.IsNullOrEmpty(deployment.Image) || deployment.Image.Any(char.IsWhiteSpace))
        {
            yield return $"expected an Image like example.com/operator:1, found \"{deployment.Image}\"";
        }

        foreach (string fault in Names.FaultsOfDnsLabel(deployment.Namespace))
        {
            yield return $"Namespace \"{deployment.Namespace}\": {fault}";
        }

        if (deployment.Replicas < 0 || (deployment.Replicas > 1 && !options.LeaderElection))
        {
            yield return $"expected 0 or 1 Replicas, or more with LeaderElection, found {deployment.Replicas}";
        }

        if (deployment.HealthPath is not (null or ['/', ..]))
        {
            yield return $"expected a HealthPath like /healthz, found \"{deployment.HealthPath}\"";
        }

        if (deployment.HealthPort is < 1 or > ushort.MaxValue)
        {
            yield return $"expected a HealthPort from 1 to {ushort.MaxValue}, found {deployment.HealthPort}";
        }

        if (model.Name.Length > LabelValueMax)
        {
            yield return $"the name \"{model.Name}\" becomes a label: shorten it to {LabelValueMax} characters";
        }
    }

    private Dictionary<string, string> CreateLabels() => new() { ["app.kubernetes.io/name"] = model.Name };

    private ObjectMeta CreateMetadata() =>
        new() { Namespace = deployment.Namespace, Name = model.Name, Labels = CreateLabels() };

    private Deployment CreateDeployment() => new()
    {
        Metadata = CreateMetadata(),
        Spec =
        {
            Replicas = deployment.Replicas,
            Selector = new() { MatchLabels = CreateLabels() },
            // Without an election, the old and the new pod of a rolling update would both reconcile.
            // The limits are written out, because a later apply would not remove the server's defaults for them.
            Strategy = options.LeaderElection
                ? new() { Type = "RollingUpdate", RollingUpdate = new() { MaxSurge = 1, MaxUnavailable = 0 } }
                : new() { Type = "Recreate" },
            Template =
            {
                Metadata = { Labels = CreateLabels() },
                Spec = { ServiceAccountName = model.Name, Containers = [CreateContainer()] },
            },
        },
    };

    private Container CreateContainer()
    {
        var container = new Container
        {
            Name = "operator",
            Image = deployment.Image,
            // The Pod Security Standard "restricted" asks for these.
            SecurityContext = new()
            {
                RunAsNonRoot = true,
                RunAsUser = AppUser,
                AllowPrivilegeEscalation = false,
                Capabilities = new() { Drop = ["ALL"] },
                SeccompProfile = new() { Type = "RuntimeDefault" },
            },
        };
        if (deployment.HealthPath is { } path)
        {
            AddProbes(container, path);
        }

        return container;
    }

    private void AddProbes(Container container, string path)
    {
        var probe = new Probe { HttpGet = new() { Path = path, Port = deployment.HealthPort }, TimeoutSeconds = 5 };
        container.Env = [new() { Name = "ASPNETCORE_HTTP_PORTS", Value = $"{deployment.HealthPort}" }];
        container.LivenessProbe = probe.Clone();
        container.ReadinessProbe = probe.Clone();

        // The check fails until the caches are filled, which must not get the container restarted.
        probe.PeriodSeconds = StartupPeriodSeconds;
        probe.FailureThreshold = options.StartTimeout == Timeout.InfiniteTimeSpan
            ? int.MaxValue
            : int.CreateSaturating((options.StartTimeout.TotalSeconds + HostStartSeconds) / StartupPeriodSeconds);
        container.StartupProbe = probe;
    }
}
