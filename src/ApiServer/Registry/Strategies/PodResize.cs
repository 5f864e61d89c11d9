using Keelson.Objects.CoreV1;
using Keelson.Objects.Defaults;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// Changes the CPU and memory of running containers (kubernetes, pkg/registry/core/pod: dropNonResizeUpdates, and
/// pkg/apis/core/validation: ValidatePodResize).
/// </summary>
internal static class PodResize
{
    public const string Subresource = "resize";

    private const string Sidecar = "Always";

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    /// <summary>A resize that adds or removes containers is validated as it was sent, and always refused.</summary>
    public static bool ChangesCounts(PodSpec spec, PodSpec before) =>
        (spec.Containers?.Count ?? 0) != (before.Containers?.Count ?? 0)
        || (spec.InitContainers?.Count ?? 0) != (before.InitContainers?.Count ?? 0);

    /// <summary>
    /// The stored containers with the new resources. If the containers themselves differ, the new ones, so that the
    /// validation refuses them.
    /// </summary>
    public static List<Container>? Merge(List<Container>? containers, List<Container>? before)
    {
        IEnumerable<string> names = (containers ?? []).Select(static container => container.Name);
        if (before is null || !names.SequenceEqual(before.Select(static container => container.Name)))
        {
            return containers;
        }

        return before.ConvertAll(old =>
        {
            Container sent = containers!.Find(container => container.Name == old.Name)!;
            Container merged = old.Clone();
            merged.Resources = sent.Resources;
            merged.ResizePolicy = sent.ResizePolicy;
            return merged;
        });
    }

    public static IReadOnlyList<FieldFault> Check(Pod pod, Pod before, FeatureSet features)
    {
        var errors = new FieldFaults { Features = features };
        if (Validate(pod, before, features) is { } error)
        {
            errors.Forbidden(FieldPath.Of("[]"), error);
            return errors.All;
        }

        if (QosClass.Of(pod.Spec) != QosClass.Of(before.Spec))
        {
            errors.Invalid(Spec, pod.Status.QosClass, "Pod QOS Class may not change as a result of resizing");
        }

        if (!IsSupported(before))
        {
            errors.Forbidden(Spec, "Pod running on node without support for resize");
        }

        if (PodRequests.HasPodLevel(pod.Spec) || PodRequests.HasPodLevel(before.Spec))
        {
            CheckWhole(pod.Spec.Resources, before.Spec.Resources ?? new(), errors);
        }

        bool areSame = AreSame(pod.Spec.Containers ?? [], before.Spec.Containers ?? [], "containers", errors);
        if (AreSame(pod.Spec.InitContainers ?? [], before.Spec.InitContainers ?? [], "initContainers", errors)
            && areSame)
        {
            CheckAll(pod.Spec.InitContainers ?? [], before.Spec.InitContainers ?? [], "initContainers", errors);
            CheckAll(pod.Spec.Containers ?? [], before.Spec.Containers ?? [], "containers", errors);
        }

        return [.. KindRules.CheckResources(pod, before, errors.Features), .. errors.All];
    }

    private static string? Validate(Pod pod, Pod before, FeatureSet features) =>
        !features.Has(Feature.InPlacePodLevelResourcesVerticalScaling)
        && (PodRequests.HasPodLevel(before.Spec) || PodRequests.HasPodLevel(pod.Spec))
            ? "pods with pod-level resources cannot be resized"
        : PodStrategy.IsStatic(before) ? "static pods cannot be resized"
        : before.Spec.Os?.Name == "windows" ? "windows pods cannot be resized"
        : null;

    /// <summary>Kubelets that support resizing report the resources of running containers.</summary>
    private static bool IsSupported(Pod pod) =>
        pod.Status.ContainerStatuses?.Find(static status => status.State.Running is not null)
            is not { Resources: null };

    private static bool AreSame(List<Container> containers, List<Container> before, string name, FieldFaults errors)
    {
        if (containers.Count != before.Count)
        {
            errors.Forbidden(Spec.Child(name), $"{name} may not be added or removed on resize");
            return false;
        }

        bool areSame = true;
        for (int index = 0; index < containers.Count; index++)
        {
            if (containers[index].Name != before[index].Name)
            {
                areSame = false;
                errors.Forbidden(
                    Spec.Child(name).At(index).Child("name"), $"{name} may not be renamed or reordered on resize");
            }
        }

        return areSame;
    }

    private static void CheckAll(List<Container> containers, List<Container> before, string name, FieldFaults errors)
    {
        for (int index = 0; index < containers.Count; index++)
        {
            Container container = containers[index];
            Container old = before[index];
            bool isInitial = name == "initContainers";
            if (isInitial && container.RestartPolicy != Sidecar
                && !errors.Features.Has(Feature.InPlacePodVerticalScalingInitContainers))
            {
                if (!container.DeepEquals(old))
                {
                    errors.Forbidden(Spec, "resources for non-sidecar init containers are immutable");
                }

                continue;
            }

            FieldPath field = Spec.Child(name).At(index);
            CheckKept(container.Resources, old.Resources, field.Child("resources"), "resource", errors);
            if (isInitial && errors.Features.Has(Feature.InPlacePodVerticalScalingInitContainers))
            {
                CheckInit(container, old, field, errors);
            }
            else if (!WithoutChangeable(container, old).DeepEquals(old))
            {
                string whose = isInitial ? " for sidecar containers" : "";
                errors.Forbidden(Spec, $"only cpu and memory resources{whose} are mutable");
            }
        }
    }

    private static void CheckInit(Container container, Container before, FieldPath field, FieldFaults errors)
    {
        if (!WithoutChangeable(container, before).DeepEquals(before))
        {
            errors.Forbidden(field, "only cpu and memory resources for init or sidecar containers are mutable");
        }

        if (container.RestartPolicy != Sidecar && !container.DeepEquals(before)
            && container.ResizePolicy?.Exists(static policy => policy.RestartPolicy == "RestartContainer") == true)
        {
            errors.Forbidden(
                field, "non-sidecar init containers with a resize policy of RestartContainer cannot be resized");
        }
    }

    /// <summary>The pod's own resources. Whether its node can change them is a matter of admission.</summary>
    private static void CheckWhole(ResourceRequirements? resources, ResourceRequirements before, FieldFaults errors)
    {
        if (resources is null)
        {
            errors.Forbidden(Spec.Child("resources"), "pod-level resources cannot be removed");
            return;
        }

        CheckKept(resources, before, Spec.Child("resources"), "pod-level resource", errors);
        var unchanged = new Container { Resources = before };
        if (!WithoutChangeable(new Container { Resources = resources }, unchanged).DeepEquals(unchanged))
        {
            errors.Forbidden(Spec, "only cpu and memory resources are mutable at pod-level");
        }
    }

    private static void CheckKept(
        ResourceRequirements resources, ResourceRequirements before, FieldPath field, string what, FieldFaults errors)
    {
        void CheckPart(string part, Dictionary<string, Quantity>? amounts, Dictionary<string, Quantity>? old)
        {
            if (old?.Keys.Any(name => amounts?.ContainsKey(name) != true) == true)
            {
                errors.Forbidden(field.Child(part), $"{what} {part} cannot be removed");
            }
        }

        CheckPart("requests", resources.Requests, before.Requests);
        CheckPart("limits", resources.Limits, before.Limits);
    }

    /// <summary>The container with its changeable fields reset to the old values.</summary>
    private static Container WithoutChangeable(Container container, Container before)
    {
        Container rest = container.Clone();
        rest.Resources.Claims = null;
        rest.Resources.Requests = WithoutChangeable(rest.Resources.Requests, before.Resources.Requests);
        rest.Resources.Limits = WithoutChangeable(rest.Resources.Limits, before.Resources.Limits);
        return rest;
    }

    private static Dictionary<string, Quantity> WithoutChangeable(
        Dictionary<string, Quantity>? amounts, Dictionary<string, Quantity>? before)
    {
        static bool IsChangeable(string name) => name is "cpu" or "memory";
        return (amounts ?? []).Where(amount => !IsChangeable(amount.Key))
            .Concat((before ?? []).Where(amount => IsChangeable(amount.Key)))
            .ToDictionary(amount => amount.Key, amount => amount.Value);
    }
}
