using Keelson.Objects.NetworkingV1;

namespace Keelson.Validation.Networking;

/// <summary>kubernetes, pkg/apis/networking/validation: ValidateIngressClass, ValidateIngressClassUpdate.</summary>
internal sealed class IngressClassRules : RulesOf<IngressClass>
{
    private const int ControllerLengthMax = 250;

    private static readonly FieldPath Controller = FieldPath.Of("spec", "controller");
    private static readonly FieldPath Parameters = FieldPath.Of("spec", "parameters");

    protected override void Check(IngressClass value, FieldFaults errors)
    {
        string controller = value.Spec.Controller;
        errors.LimitLength(Controller, controller, ControllerLengthMax);
        errors.RequireDomainPath(Controller, controller);

        if (value.Spec.Parameters is { } parameters)
        {
            CheckParameters(parameters, errors);
        }
    }

    protected override void CheckChange(IngressClass value, IngressClass before, FieldFaults errors)
    {
        if (value.Spec.Controller != before.Spec.Controller)
        {
            errors.Immutable(Controller, value.Spec.Controller);
        }

        CheckWhole(value, errors);
    }

    private static void CheckParameters(IngressClassParametersReference parameters, FieldFaults errors)
    {
        IngressBackendRules.CheckReference(
            parameters.ApiGroup, parameters.Kind, parameters.Name, Parameters, errors);
        FieldPath field = Parameters.Child("namespace");
        if (parameters.Scope == "Cluster" && parameters.Namespace is not null)
        {
            errors.Forbidden(field, "`parameters.scope` is set to 'Cluster'");
        }
        else if (parameters.Scope == "Namespace" && parameters.Namespace is null)
        {
            errors.Required(field, "`parameters.scope` is set to 'Namespace'");
        }
        else if (parameters is { Scope: "Namespace", Namespace: { } name })
        {
            errors.InvalidIf(field, name, Names.FaultsOfDnsLabel(name));
        }
    }
}
