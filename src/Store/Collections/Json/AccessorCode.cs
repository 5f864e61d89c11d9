using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Keelson.Store.Collections.Json;

/// <summary>
/// Recognizes accessors that only read or write a field, by their instructions (ECMA-335, partition III). A field's
/// name would not prove it: <c>Price</c> may return <c>_price</c> with tax.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Code that is not recognized is not relied on.")]
internal static class AccessorCode
{
    private const byte Nop = 0x00;
    private const byte LoadThis = 0x02;
    private const byte LoadValue = 0x03;
    private const byte Call = 0x28;
    private const byte Return = 0x2A;
    private const byte CallVirtual = 0x6F;
    private const byte New = 0x73;
    private const byte LoadField = 0x7B;
    private const byte StoreField = 0x7D;

    /// <summary>A native program has no such instructions.</summary>
    public static bool IsAvailable => RuntimeFeature.IsDynamicCodeSupported;

    /// <summary>How a debug build returns from a block: stloc.0, br.s, ldloc.0, ret.</summary>
    private static ReadOnlySpan<byte> DebugReturn => [0x0A, 0x2B, 0x00, 0x06, Return];

    /// <summary>The field that a getter returns, as it is or as a view or copy of a collection.</summary>
    public static FieldInfo? FieldShownBy(MethodInfo? getter)
    {
        ReadOnlySpan<byte> code = CodeOf(getter);
        if (code is not [LoadThis, LoadField, _, _, _, _, .. var rest])
        {
            return null;
        }

        while (rest is [Call or CallVirtual or New, _, _, _, _, ..] && KeepsElements(Resolve(getter!, rest[1..])))
        {
            rest = rest[5..];
        }

        return IsReturn(rest) ? Resolve(getter!, code[2..]) as FieldInfo : null;
    }

    /// <summary>Whether the accessors of a property do nothing but read and write one field.</summary>
    public static bool IsPlain(PropertyInfo property)
    {
        if (CodeOf(property.GetMethod) is not [LoadThis, LoadField, _, _, _, _, .. var rest] read || !IsReturn(rest))
        {
            return false;
        }

        return property.SetMethod is null
            || (CodeOf(property.SetMethod) is [LoadThis, LoadValue, StoreField, _, _, _, _, Return] write
                && write[3..7].SequenceEqual(read[2..6]));
    }

    private static bool IsReturn(ReadOnlySpan<byte> code) => code is [Return] || code.SequenceEqual(DebugReturn);

    private static bool KeepsElements(MemberInfo? method) =>
        method is { DeclaringType: { } owner }
        && CollectionAccess.IsStandard(owner)
        && (method is ConstructorInfo
            ? owner.Name.Contains("ReadOnly", StringComparison.Ordinal) || owner.Name == "List`1"
            : method.Name is "AsReadOnly" or "AsEnumerable" or "ToList" or "ToArray" or "ToImmutableList"
                or "ToImmutableArray");

    private static ReadOnlySpan<byte> CodeOf(MethodInfo? accessor)
    {
        ReadOnlySpan<byte> code = IsAvailable ? accessor?.GetMethodBody()?.GetILAsByteArray() : null;
        return code is [Nop, ..] ? code[1..] : code;
    }

    private static MemberInfo? Resolve(MethodInfo method, ReadOnlySpan<byte> token) => method.Module.ResolveMember(
        BinaryPrimitives.ReadInt32LittleEndian(token), method.DeclaringType!.GenericTypeArguments, null);
}
