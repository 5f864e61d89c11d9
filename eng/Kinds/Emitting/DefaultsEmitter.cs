namespace Keelson.Kinds.Emitting;

/// <summary>
/// Generates the method that sets defaults: of the object itself, then of nested objects, then those computed by
/// hand-written code. Types without defaults, and without nested ones, get no method.
/// </summary>
internal static class DefaultsEmitter
{
    public static void Emit(CodeText code, TypeCatalog catalog, DescribedType type, IReadOnlyList<Member> members)
    {
        if (!catalog.HasDefaults(type))
        {
            return;
        }

        code.Line();
        code.Block($"internal {(type.IsKind ? "override " : "")}void SetDefaults()", () =>
        {
            foreach (Member member in members.Where(member => member.Field.HasDefault))
            {
                SetOwn(code, type, member);
            }

            foreach (Member member in members.Where(
                member => member.Object is not null && catalog.HasDefaults(member.Object)))
            {
                Descend(code, member, "SetDefaults()");
            }

            if (type.DefaultsByHand is not null)
            {
                code.Line($"global::Keelson.Objects.Defaults.{type.DefaultsByHand}.Apply(this);");
            }
        });
    }

    private static void SetOwn(CodeText code, DescribedType type, Member member)
    {
        if (member.Field.IsDisabled)
        {
            code.Line(member.IsNeverNull
                ? throw new DescriptionException(
                    type.Path, member.Field.Line, $"{member.Field.Name} cannot be off: it is never absent")
                : $"{member.Name} = null;");
            return;
        }

        if (member.Field.IsRoundedToMilli)
        {
            code.Line($"global::Keelson.Objects.Defaults.ResourceAmounts.RoundUpToMilli({member.Name});");
            return;
        }

        string text = member.Field.Default!;
        string? value = member.Object is null ? member.Scalar!.Literal(text) : text == "{}" ? "new()" : null;
        bool isList = member.Field.Shape == FieldShape.List;
        bool isNeverAbsent = member.IsNeverNull && member.Object is not null;
        if (value is null || member.Field.Shape == FieldShape.Map || isNeverAbsent)
        {
            throw new DescriptionException(
                type.Path, member.Field.Line, $"\"{text}\" can be no default of {member.Field.Name}");
        }

        if (!member.IsNeverNull && !isList)
        {
            code.Line($"{member.Name} ??= {value};");
            return;
        }

        string isAbsent = isList ? $"{member.Name} is not {{ Count: > 0 }}" : $"{member.Name} == {member.Scalar!.Zero}";
        code.Block($"if ({isAbsent})", () => code.Line($"{member.Name} = {(isList ? $"[{value}]" : value)};"));
    }

    /// <summary>Calls a method of the objects in a field.</summary>
    public static void Descend(CodeText code, Member member, string call)
    {
        if (member.Field.Shape == FieldShape.Single)
        {
            code.Line($"{member.Name}{(member.IsNeverNull ? "" : "?")}.{call};");
            return;
        }

        string items = member.Field.Shape == FieldShape.Map ? $"{member.Name}.Values" : member.Name;
        code.Block($"if ({member.Name} is not null)", () =>
            code.Block($"foreach ({member.Object!.FullName} item in {items})", () => code.Line($"item.{call};")));
    }
}
