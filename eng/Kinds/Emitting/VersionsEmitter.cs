namespace Keelson.Kinds.Emitting;

/// <summary>Generates the method that drops the fields which an older version of Kubernetes does not serve.</summary>
internal static class VersionsEmitter
{
    private const string Version = "global::Keelson.Objects.KubernetesVersion";

    public static string Literal(int minor) => $"new {Version}({minor})";

    public static void Emit(CodeText code, TypeCatalog catalog, DescribedType type, IReadOnlyList<Member> members)
    {
        if (!catalog.HasNewerFields(type))
        {
            return;
        }

        code.Line();
        code.Block($"internal {(type.IsKind ? "override " : "")}void DropNewerThan({Version} version)", () =>
        {
            foreach (Member member in members.Where(static member => member.Field.IsNewer))
            {
                code.Line(member.IsNeverNull
                    ? throw new DescriptionException(
                        type.Path, member.Field.Line, $"{member.Field.Name} cannot be dropped: it is never absent")
                    : $"if (version.Minor < {member.Field.ServedSince}) {member.Name} = null;");
            }

            foreach (Member member in members.Where(
                member => member.Object is not null && catalog.HasNewerFields(member.Object)))
            {
                DefaultsEmitter.Descend(code, member, "DropNewerThan(version)");
            }

            if (type.OlderByHand is not null)
            {
                code.Line($"global::Keelson.Objects.Defaults.{type.OlderByHand}.Drop(this, version);");
            }
        });
    }
}
