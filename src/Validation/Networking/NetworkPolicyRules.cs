using Keelson.Objects.NetworkingV1;

namespace Keelson.Validation.Networking;

/// <summary>kubernetes, pkg/apis/networking/validation: ValidateNetworkPolicySpec.</summary>
internal sealed class NetworkPolicyRules : RulesOf<NetworkPolicy>
{
    private const int TypeCountMax = 2;

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(NetworkPolicy value, FieldFaults errors)
    {
        NetworkPolicySpec spec = value.Spec;
        LabelRules.CheckSelector(spec.PodSelector, Spec.Child("podSelector"), errors);
        for (int index = 0; index < (spec.Ingress?.Count ?? 0); index++)
        {
            FieldPath field = Spec.Child("ingress").At(index);
            CheckPorts(spec.Ingress![index].Ports ?? [], field.Child("ports"), errors);
            CheckPeers(spec.Ingress[index].From ?? [], field.Child("from"), errors);
        }

        for (int index = 0; index < (spec.Egress?.Count ?? 0); index++)
        {
            FieldPath field = Spec.Child("egress").At(index);
            CheckPorts(spec.Egress![index].Ports ?? [], field.Child("ports"), errors);
            CheckPeers(spec.Egress[index].To ?? [], field.Child("to"), errors);
        }

        if (spec.PolicyTypes?.Count > TypeCountMax)
        {
            errors.Invalid(
                Spec.Child("policyTypes"), spec.PolicyTypes, "may not specify more than two policyTypes");
            return;
        }

        for (int index = 0; index < (spec.PolicyTypes?.Count ?? 0); index++)
        {
            if (spec.PolicyTypes![index] is not ("Ingress" or "Egress"))
            {
                errors.NotSupported(Spec.Child("policyTypes").At(index), spec.PolicyTypes[index], "Ingress", "Egress");
            }
        }
    }

    private static void CheckPorts(List<NetworkPolicyPort> ports, FieldPath field, FieldFaults errors)
    {
        for (int index = 0; index < ports.Count; index++)
        {
            if (ports[index].Port is { } port)
            {
                NetworkRules.CheckPort(port, field.At(index).Child("port"), errors);
            }

            if (ports[index].EndPort is { } end)
            {
                CheckEnd(end, ports[index].Port, field.At(index).Child("endPort"), errors);
            }
        }
    }

    private static void CheckEnd(int end, IntOrString? port, FieldPath field, FieldFaults errors)
    {
        if (port is not { } first)
        {
            errors.Invalid(field, end, "may not be specified when `port` is not specified");
        }
        else if (first.Text is not null)
        {
            errors.Invalid(field, end, "may not be specified when `port` is non-numeric");
        }
        else
        {
            if (end < first.Number)
            {
                errors.Invalid(field, end, "must be greater than or equal to `port`");
            }

            errors.InvalidIf(field, end, NetworkRules.ValidatePort(end));
        }
    }

    private static void CheckPeers(List<NetworkPolicyPeer> peers, FieldPath field, FieldFaults errors)
    {
        for (int index = 0; index < peers.Count; index++)
        {
            CheckPeer(peers[index], field.At(index), errors);
        }
    }

    private static void CheckPeer(NetworkPolicyPeer peer, FieldPath field, FieldFaults errors)
    {
        LabelRules.CheckSelector(peer.PodSelector, field.Child("podSelector"), errors);
        LabelRules.CheckSelector(peer.NamespaceSelector, field.Child("namespaceSelector"), errors);
        bool hasSelector = peer.PodSelector is not null || peer.NamespaceSelector is not null;
        if (peer.IpBlock is { } block)
        {
            CheckBlock(block, field.Child("ipBlock"), errors);
            if (hasSelector)
            {
                errors.Forbidden(field, "may not specify both ipBlock and another peer");
            }
        }
        else if (!hasSelector)
        {
            errors.Required(field, "must specify a peer");
        }
    }

    private static void CheckBlock(IPBlock block, FieldPath field, FieldFaults errors)
    {
        if (block.Cidr.Length == 0)
        {
            return;
        }

        errors.InvalidIf(field.Child("cidr"), block.Cidr, NetworkRules.ValidateRange(block.Cidr));
        if (!NetworkRange.TryParse(block.Cidr, out NetworkRange all))
        {
            return;
        }

        for (int index = 0; index < (block.Except?.Count ?? 0); index++)
        {
            string text = block.Except![index];
            string? error = !NetworkRange.TryParse(text, out NetworkRange part) ? NetworkRules.ValidateRange(text)
                : all.Contains(part.First) && all.Length < part.Length ? null
                : "must be a strict subset of `cidr`";
            errors.InvalidIf(field.Child("except").At(index), text, error);
        }
    }
}
