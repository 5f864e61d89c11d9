using System.Text;
using Keelson.Controllers.Ownership;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Tests.World;

/// <summary>Small objects as a server would have stored them.</summary>
internal static class Samples
{
    public static readonly DateTimeOffset Now = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);

    public static ObjectMeta Meta(string name, KubernetesObject? owner = null) => new()
    {
        Name = name,
        Namespace = "default",
        Uid = $"uid-of-{name}",
        ResourceVersion = "1",
        Generation = 1,
        CreationTimestamp = Now.AddHours(-1),
        Labels = new Dictionary<string, string> { ["app"] = "web" },
        OwnerReferences = owner is null ? null : [OwnerReferences.ReferenceTo(owner)],
    };

    public static PodTemplateSpec Template(string image = "web:1")
    {
        var defaulted = new PodTemplate
        {
            Template = new PodTemplateSpec
            {
                Metadata = new ObjectMeta { Labels = new Dictionary<string, string> { ["app"] = "web" } },
                Spec = new PodSpec { Containers = [new Container { Name = "main", Image = image }] },
            },
        };
        ObjectDefaults.Apply(defaulted);
        return defaulted.Template;
    }

    public static LabelSelector Selector() =>
        new() { MatchLabels = new Dictionary<string, string> { ["app"] = "web" } };

    public static ReplicaSet ReplicaSet(int replicas, string name = "web", KubernetesObject? owner = null) => new()
    {
        Metadata = Meta(name, owner),
        Spec = new ReplicaSetSpec { Replicas = replicas, Selector = Selector(), Template = Template() },
        Status = new ReplicaSetStatus { ObservedGeneration = 1 },
    };

    public static Deployment Deployment(int replicas, string strategy = "RollingUpdate")
    {
        var deployment = new Deployment
        {
            Metadata = Meta("web"),
            Spec = new DeploymentSpec
            {
                Replicas = replicas,
                Selector = Selector(),
                Template = Template(),
                Strategy = new DeploymentStrategy { Type = strategy },
            },
        };
        ObjectDefaults.Apply(deployment);
        return deployment;
    }

    /// <param name="owner">Null for a pod without a controller.</param>
    /// <param name="state">"ready", or a phase; "ending" for a pod that is being deleted.</param>
    public static Pod Pod(string name, KubernetesObject? owner = null, string state = "ready")
    {
        var pod = new Pod
        {
            Metadata = Meta(name, owner),
            Spec = new PodSpec { NodeName = state == "Pending" ? "" : "node-1" },
            Status = new PodStatus { Phase = state is "ready" or "ending" ? "Running" : state },
        };
        pod.Metadata.DeletionTimestamp = state == "ending" ? Now : null;
        return state == "ready" ? BecomeReady(pod, Now.AddMinutes(-30)) : pod;
    }

    public static Pod BecomeReady(Pod pod, DateTimeOffset since)
    {
        pod.Status.Phase = "Running";
        pod.Status.Conditions = [new PodCondition { Type = "Ready", Status = "True", LastTransitionTime = since }];
        return pod;
    }

    /// <summary>An object by the fields of its JSON, in which apostrophes stand for quotes.</summary>
    public static T Read<T>(string name, string fields)
        where T : KubernetesObject, IDescribedKind
    {
        var value = (T)ObjectJson.Read(T.Definition, Encoding.UTF8.GetBytes($"{{{fields.Replace('\'', '"')}}}"));
        value.Metadata = Meta(name);
        return value;
    }
}
