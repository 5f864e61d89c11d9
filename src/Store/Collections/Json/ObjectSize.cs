using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>
/// Notices the fields that a native program does not describe, by the room that they take. Padding is estimated
/// generously, so a small field can go unnoticed, but a type without such fields is not suspected.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "Only for types of which a value exists.")]
internal static class ObjectSize
{
    private const int Word = sizeof(long);

    /// <summary>Whether an object is larger than its members would be if each had a field.</summary>
    public static bool ExceedsMembers(ObjectLayout layout)
    {
        Type type = layout.Contract.Type;
        var levels = new Dictionary<Type, long>();
        void Add(Type? owner, Type member) => levels[owner ?? type] =
            levels.GetValueOrDefault(owner ?? type) + (type.IsValueType ? Aligned(RoomFor(member)) : RoomFor(member));

        foreach (JsonPropertyInfo json in layout.Contract.Properties)
        {
            if (json.AttributeProvider is not FieldInfo)
            {
                Add(json.DeclaringType, (json.AttributeProvider as PropertyInfo)?.PropertyType ?? json.PropertyType);
            }
        }

        foreach (FieldInfo field in layout.Fields)
        {
            if (!field.Name.StartsWith('<'))
            {
                Add(field.DeclaringType, field.FieldType);
            }
        }

        long room = 0;
        foreach (long level in levels.Values)
        {
            room += Aligned(level);
        }

        // Even an object without fields has room for one word.
        long size = type.IsValueType ? RuntimeHelpers.SizeOf(type.TypeHandle) : Of(type) - Of(typeof(object)) + Word;
        return size > Math.Max(room, Word);
    }

    /// <summary>Whether a program's collection class is larger than the class of .NET that it extends.</summary>
    public static bool ExceedsBase(Type collection)
    {
        Type standard = collection;
        while (!CollectionAccess.IsStandard(standard))
        {
            standard = standard.BaseType!;
        }

        return !standard.IsAbstract && standard != collection && Of(collection) > Of(standard);
    }

    private static long RoomFor(Type member) => !member.IsValueType ? Word
        : member.IsPrimitive || member.IsEnum ? RuntimeHelpers.SizeOf(member.TypeHandle)
        : Aligned(RuntimeHelpers.SizeOf(member.TypeHandle));

    private static long Aligned(long bytes) => (bytes + Word - 1) / Word * Word;

    /// <summary>The bytes of an object, plus an overhead that is the same for all types.</summary>
    [SuppressMessage("Usage", "CA1816", Justification = "A finalizer must not see an object that was not constructed.")]
    private static long Of(Type type)
    {
        // The first creation may also allocate for the type itself.
        GC.SuppressFinalize(RuntimeHelpers.GetUninitializedObject(type));
        long before = GC.GetAllocatedBytesForCurrentThread();
        GC.SuppressFinalize(RuntimeHelpers.GetUninitializedObject(type));
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
