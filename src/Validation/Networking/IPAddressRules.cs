using Keelson.Objects.NetworkingV1;

namespace Keelson.Validation.Networking;

/// <summary>kubernetes, pkg/apis/networking/validation: ValidateIPAddress, ValidateIPAddressUpdate.</summary>
internal sealed class IPAddressRules : RulesOf<IPAddress>
{
    private static readonly FieldPath Parent = FieldPath.Of("spec", "parentRef");

    protected override void Check(IPAddress value, FieldFaults errors)
    {
        if (value.Spec.ParentRef is not { } parent)
        {
            errors.Required(Parent);
            return;
        }

        if (parent.Group.Length > 0)
        {
            errors.InvalidIf(Parent.Child("group"), parent.Group, Names.FaultsOfSubdomain(parent.Group));
        }

        CheckName(parent.Resource, Parent.Child("resource"), errors);
        CheckName(parent.Name, Parent.Child("name"), errors);
        errors.InvalidIf(Parent.Child("namespace"), parent.Namespace, Names.FaultsOfPathSegment(parent.Namespace));
    }

    protected override void CheckChange(IPAddress value, IPAddress before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (!ParentReference.AreEqual(value.Spec.ParentRef, before.Spec.ParentRef))
        {
            errors.Immutable(Parent, FieldValue.Of(value.Spec.ParentRef, ParentReference.WriteJson));
        }
    }

    private static void CheckName(string name, FieldPath field, FieldFaults errors)
    {
        if (name.Length == 0)
        {
            errors.Required(field);
        }
        else
        {
            errors.InvalidIf(field, name, Names.FaultsOfPathSegment(name));
        }
    }
}
