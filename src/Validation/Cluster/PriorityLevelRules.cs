using Keelson.Objects.FlowcontrolV1;

namespace Keelson.Validation.Cluster;

/// <summary>kubernetes, pkg/apis/flowcontrol/validation: ValidatePriorityLevelConfiguration.</summary>
internal sealed class PriorityLevelRules : RulesOf<PriorityLevelConfiguration>
{
    private const int HashBitsMax = 60;
    private const int QueuesMax = 10_000_000;
    private const string BetaAnnotation = "flowcontrol.k8s.io/v1beta3-preserve-zero-concurrency-shares";

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(PriorityLevelConfiguration value, FieldFaults errors)
    {
        if (value.Metadata.Annotations?.ContainsKey(BetaAnnotation) == true)
        {
            errors.Strict.Forbidden(
                FieldPath.Of("metadata", "annotations"), $"annotation '{BetaAnnotation}' is forbidden");
        }

        PriorityLevelConfigurationSpec spec = value.Spec;
        if (value.Metadata.Name == "exempt" != (spec.Type == "Exempt"))
        {
            errors.Invalid(Spec.Child("type"), spec.Type, "must be 'Exempt' if and only if `name` is 'exempt'");
        }

        if (spec is { Type: "Exempt", Limited: not null })
        {
            errors.Forbidden(Spec.Child("limited"), "must be nil if the type is not Limited");
        }
        else if (spec is { Type: "Limited", Limited: null })
        {
            errors.Required(Spec.Child("limited"), "must not be empty when type is Limited");
        }
        else if (spec is { Type: "Limited", Limited: { } limited })
        {
            CheckLimits(limited, Spec.Child("limited"), errors);
        }

        if (spec.Type != "Limited")
        {
            errors.Skip(Spec.Child("limited"));
        }

        CheckExempt(value, Spec.Child("exempt"), errors.Strict);

        if (value.Metadata.Name == DefaultFlows.CatchAll
            && !spec.DeepEquals(
                DefaultFlows.Levels.First(configuration => configuration.Metadata.Name == value.Metadata.Name).Spec))
        {
            errors.Invalid(
                Spec,
                FieldValue.Of(spec, PriorityLevelConfigurationSpec.WriteJson),
                "spec of 'catch-all' must equal the fixed value");
        }
    }

    protected override void CheckStatusChange(
        PriorityLevelConfiguration value, PriorityLevelConfiguration before, FieldFaults errors) =>
        FlowSchemaRules.CheckConditions(value.Status.Conditions?.Select(static condition => condition.Type), errors);

    private static void CheckExempt(PriorityLevelConfiguration value, FieldPath field, FieldFaults errors)
    {
        if (value.Spec is { Type: "Limited", Exempt: not null })
        {
            errors.Forbidden(field, "must be nil if the type is Limited");
        }
        else if (value.Spec is { Type: "Exempt", Exempt: { } exempt })
        {
            int shares = exempt.NominalConcurrencyShares ?? 0;
            errors.InvalidIf(
                field.Child("nominalConcurrencyShares"), shares, shares < 0 ? "must be a non-negative integer" : null);
            errors.InvalidOutside(field.Child("lendablePercent"), exempt.LendablePercent ?? 0, 0, 100);
        }

        if (value is { Metadata.Name: "exempt", Spec: not { Type: "Exempt", Limited: null } })
        {
            errors.Invalid(
                Spec,
                FieldValue.Of(value.Spec, PriorityLevelConfigurationSpec.WriteJson),
                "spec of 'exempt' except the 'spec.exempt' field must equal the fixed value");
        }
    }

    private static void CheckLimits(LimitedPriorityLevelConfiguration limited, FieldPath field, FieldFaults errors)
    {
        if (limited.NominalConcurrencyShares < 0)
        {
            errors.Invalid(
                field.Child("nominalConcurrencyShares"),
                limited.NominalConcurrencyShares,
                "must be a non-negative integer");
        }

        CheckResponse(limited.LimitResponse, field.Child("limitResponse").Child("queuing"), errors);
        if (limited.LendablePercent is { } lendable)
        {
            errors.InvalidOutside(field.Child("lendablePercent"), lendable, 0, 100);
        }

        if (limited.BorrowingLimitPercent < 0)
        {
            errors.Invalid(
                field.Child("borrowingLimitPercent"),
                limited.BorrowingLimitPercent,
                "if specified, must be a non-negative integer");
        }
    }

    private static void CheckResponse(LimitResponse response, FieldPath field, FieldFaults errors)
    {
        if (response is { Type: "Reject", Queuing: not null })
        {
            errors.Forbidden(field, "must be nil if limited.limitResponse.type is not Limited");
        }
        else if (response is { Type: "Queue", Queuing: null })
        {
            errors.Required(field, "must not be empty if limited.limitResponse.type is Limited");
        }
        else if (response is { Type: "Queue", Queuing: { } queuing })
        {
            errors.InvalidIf(
                field.Child("queueLengthLimit"),
                queuing.QueueLengthLimit,
                queuing.QueueLengthLimit <= 0 ? "must be positive" : null);
            errors.InvalidIf(
                field.Child("queues"),
                queuing.Queues,
                queuing.Queues <= 0 ? "must be positive"
                    : queuing.Queues > QueuesMax ? $"must not be greater than {QueuesMax}"
                    : null);
            CheckHand(queuing.HandSize, queuing.Queues, field.Child("handSize"), errors);
        }
    }

    private static void CheckHand(int size, int queues, FieldPath field, FieldFaults errors)
    {
        if (size <= 0)
        {
            errors.Invalid(field, size, "must be positive");
        }
        else if (size > queues)
        {
            errors.Invalid(field, size, $"should not be greater than queues ({queues})");
        }
        else if (Math.Ceiling(Math.Log2(queues) * size) > HashBitsMax)
        {
            string bits = $"required entropy bits of deckSize {queues} and handSize {size}";
            errors.Strict.Invalid(field, size, $"{bits} should not be greater than {HashBitsMax}");
        }
    }
}
