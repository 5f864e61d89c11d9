using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Registry.Strategies;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Registry;

/// <summary>Binds a pod to a node, once (kubernetes, pkg/registry/core/pod/storage: BindingREST).</summary>
internal sealed class PodBinding(ObjectWriter writer, TimeProvider time)
{
    public const string Subresource = "binding";

    private const int FailureCode = 500;

    /// <param name="binding">Has the pod's name, and possibly its uid.</param>
    /// <param name="request">Targets the pod.</param>
    public async ValueTask<ApiResult<WriteResult>> BindAsync(Binding binding, WriteRequest request) =>
        Validate(binding.Target) is { } error
            ? new StatusError(FailureCode, "", error)
            : request.Name.Length == 0 ? StatusErrors.BadRequest("Name parameter required.")
            : ValidateLabels(binding) is { } invalid ? invalid
            : await writer.UpdateAsync(
                before => Bind(binding, (Pod)before), request with { Subresource = Subresource, Manager = null });

    /// <summary>A binding's labels are validated only if the pod gets them.</summary>
    private StatusError? ValidateLabels(Binding binding)
    {
        var errors = new FieldFaults();
        if (writer.Features.Current.Has(Feature.PodTopologyLabelsAdmission))
        {
            Validation.LabelRules.Check(binding.Metadata.Labels, FieldPath.Of("metadata", "labels"), errors);
        }

        return StatusErrors.InvalidIfAny(binding, errors.All);
    }

    /// <summary>kubernetes, pkg/apis/core/validation: ValidatePodBinding.</summary>
    private static string? Validate(ObjectReference target)
    {
        const string NoName = "target.name: Required value";
        return target.Kind is "" or "Node" ? (target.Name.Length == 0 ? NoName : null)
            : target.Name.Length == 0 ? $"[{WrongKind()}, {NoName}]"
            : WrongKind();

        string WrongKind() =>
            $"target.kind: Unsupported value: \"{target.Kind}\": supported values: \"Node\", \"<empty>\"";
    }

    private static string? Validate(Pod pod) =>
        pod.Metadata.DeletionTimestamp is not null
            ? $"pod {pod.Metadata.Name} is being deleted, cannot be assigned to a host"
        : pod.Spec.NodeName.Length > 0
            ? $"pod {pod.Metadata.Name} is already assigned to node \"{pod.Spec.NodeName}\""
        : pod.Spec.SchedulingGates is { Count: > 0 }
            ? $"pod {pod.Metadata.Name} has non-empty .spec.schedulingGates"
        : null;

    private ApiResult<KubernetesObject> Bind(Binding binding, Pod before)
    {
        string name = before.Metadata.Name;
        if (binding.Metadata.Uid is { Length: > 0 } uid && uid != before.Metadata.Uid)
        {
            return Deletion.Compare(before, "UID", uid, before.Metadata.Uid)!;
        }

        if (binding.Metadata.ResourceVersion is { Length: > 0 } version && version != before.Metadata.ResourceVersion)
        {
            return Deletion.Compare(before, "ResourceVersion", version, before.Metadata.ResourceVersion)!;
        }

        if (Validate(before) is { } error)
        {
            const string Resource = "pods/binding";
            return new StatusError(409, "Conflict", $"Operation cannot be fulfilled on {Resource} \"{name}\": {error}")
            {
                Kind = Resource,
                Name = name,
            };
        }

        Pod pod = before.Clone();
        foreach ((string key, string value) in binding.Metadata.Annotations ?? [])
        {
            (pod.Metadata.Annotations ??= [])[key] = value;
        }

        FeatureSet features = writer.Features.Current;
        if (features.Has(Feature.ClearingNominatedNodeNameAfterBinding))
        {
            pod.Status.NominatedNodeName = "";
        }

        if (features.Has(Feature.PodTopologyLabelsAdmission))
        {
            foreach ((string key, string value) in binding.Metadata.Labels ?? [])
            {
                (pod.Metadata.Labels ??= [])[key] = value;
            }
        }

        pod.Spec.NodeName = binding.Target.Name;
        PodConditions.Set(
            pod.Status, new PodCondition { Type = "PodScheduled", Status = "True" }, ObjectLifecycle.Now(time));
        return pod;
    }
}
