namespace Keelson.Kinds.Emitting;

/// <summary>Generates the method that drops the fields which an older version of Kubernetes does not serve.</summary>
internal static class VersionsEmitter
{
    private const string Objects = "global::Keelson.Objects";

    public static string Literal(int minor) => $"new {Objects}.KubernetesVersion({minor})";

    public static void Emit(CodeText code, TypeCatalog catalog, DescribedType type, IReadOnlyList<Member> members)
    {
        if (!catalog.HasNewerFields(type))
        {
            return;
        }

        code.Line();
        string modifier = type.IsKind ? "override " : "";
        code.Block($"internal {modifier}void DropNewerThan({Objects}.FeatureSet features)", () =>
        {
            foreach (Member member in members.Where(static member => member.Field.IsNewer))
            {
                string feature = member.Field.Feature ?? throw new DescriptionException(
                    type.Path, member.Field.Line, $"{member.Field.Name} is new: add feature(NAME) or off");
                code.Line(member.IsNeverNull
                    ? throw new DescriptionException(
                        type.Path, member.Field.Line, $"{member.Field.Name} cannot be dropped: it is never absent")
                    : $"if (!features.Has({Objects}.Feature.{feature})) {member.Name} = null;");
            }

            foreach (Member member in members.Where(
                member => member.Object is not null && catalog.HasNewerFields(member.Object)))
            {
                DefaultsEmitter.Descend(code, member, "DropNewerThan(features)");
            }

            if (type.OlderByHand is not null)
            {
                code.Line($"{Objects}.Defaults.{type.OlderByHand}.Drop(this, features);");
            }
        });
    }
}
